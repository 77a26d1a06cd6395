"""The parts of bench/moving-sites."""

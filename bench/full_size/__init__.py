"""The parts of bench/full-size."""

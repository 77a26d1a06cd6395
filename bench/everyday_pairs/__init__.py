"""The parts of bench/everyday."""

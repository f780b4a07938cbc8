"""The parts of benchmarks/lab/compare: the programs, the overlays, the loads, the measurement and the reports."""

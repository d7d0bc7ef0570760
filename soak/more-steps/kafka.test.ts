// Runs the smoke steps and the soak steps of the life cycle.
import '../../test/e2e/life-cycle/kafka.test';

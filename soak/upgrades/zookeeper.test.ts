// Upgrades a cluster of the previous release, restores its backup, and runs the life cycle's soak steps.
import '../../test/e2e/life-cycle/zookeeper.test';

// Gives property tests the same values in every run. Set BROKERS_TEST_SEED to get other values.
import * as fc from 'fast-check';

const text = process.env['BROKERS_TEST_SEED'] ?? '1';
if (!/^-?\d+$/.test(text)) throw new Error(`BROKERS_TEST_SEED must be a whole number, got ${text}`);
fc.configureGlobal({ seed: Number(text) });

// Keeps CDKTF from recording a stack trace for each token. Vitest maps each trace to its sources, which takes
// two thirds of the time of a synth. CDKTF uses the trace only to append it to error messages.
import { createRequire } from 'node:module';

const stackTrace = createRequire(__filename)('cdktf/lib/tokens/private/stack-trace') as object;
Object.assign(stackTrace, { captureStackTrace: () => [] });

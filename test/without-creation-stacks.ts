// Keeps CDKTF from recording where each token is made. Vitest maps each such stack to its sources, which
// takes two thirds of a synth. CDKTF only appends the stack to the message of an error.
import { createRequire } from 'node:module';

const stackTrace = createRequire(__filename)('cdktf/lib/tokens/private/stack-trace') as object;
Object.assign(stackTrace, { captureStackTrace: () => [] });

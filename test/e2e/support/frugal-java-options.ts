/** Let Java use only its quick compiler, and load classes without verifying them. */
export const FRUGAL_JAVA_OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  '-XX:-PrintWarnings',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
].join(' ');

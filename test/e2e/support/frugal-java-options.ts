/** JVM options that save CPU: use only the fast C1 compiler, and skip bytecode verification. */
export const FRUGAL_JAVA_OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  '-XX:-PrintWarnings',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
].join(' ');

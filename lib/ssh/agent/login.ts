/** Allows no leading hyphen and no shell metacharacters. A bastion's user name may contain `@`. */
const LOGIN = /^(?<destination>(?:\w[\w.@-]*@)?(?<host>\w[\w.-]*))(?::(?<port>[1-9]\d{0,4}))?$/;

/** The parts of `[USER@]HOST[:PORT]`. */
export interface Login {
  /** `[USER@]HOST` */
  readonly destination: string;
  readonly host: string;
  readonly port: string | undefined;
}

/** Returns undefined for a string of any other form. */
export function parseLogin(text: string): Login | undefined {
  const { destination, host, port } = LOGIN.exec(text)?.groups ?? {};
  if (destination === undefined || host === undefined || Number(port) > 65_535) return undefined;
  return { destination, host, port };
}

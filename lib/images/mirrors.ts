import { ErrorSubject, ValidationError } from '../core/model/errors';

/** Where a build of images downloads. */
export interface Mirrors {
  /** Host that serves Docker Hub's images, the official ones below `library`. @default Docker Hub */
  readonly registry?: string;
  /** Address of Debian's packages, which ends with `/debian`. @default Debian's own */
  readonly debian?: string;
  /** Address of Maven Central. @default Maven Central itself */
  readonly maven?: string;
  /** Address of a proxy of Go's modules. @default Go's own */
  readonly go?: string;
}

/** Names mirrors one by one. `china` chooses all of them for mainland China. */
export type MirrorChoice = 'china' | Mirrors;

const CHINA: Required<Mirrors> = {
  registry: 'docker.m.daocloud.io',
  debian: 'http://mirrors.aliyun.com/debian',
  maven: 'https://maven.aliyun.com/repository/public',
  go: 'https://goproxy.cn',
};
const ADDRESS = /^https?:\/\/[\w.:-]+(?:\/[\w.~-]*)*$/;
const FORMS = { registry: /^[\w.-]+(?::\d+)?(?:\/[\w.-]*)*$/, debian: ADDRESS, maven: ADDRESS, go: ADDRESS };

/**
 * Returns the mirrors that `choice` means.
 * @throws ValidationError for another word or option, and for an address of another form
 */
export function mirrorsOf(subject: ErrorSubject, choice: unknown = {}): Mirrors {
  if (choice === 'china') return CHINA;
  if (typeof choice !== 'object' || choice === null) {
    throw new ValidationError(
      subject,
      `mirrors must be 'china' or addresses by name, got ${JSON.stringify(choice)}: write e.g. { maven: '${CHINA.maven}' }`,
    );
  }
  const given = Object.entries(choice).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, checked(subject, name, value)]));
}

/** Lays the variables of the deploying machine over the mirrors of the code. */
export function withVariables(
  mirrors: Mirrors,
  variables: Readonly<Record<string, string | undefined>>,
): Mirrors {
  const set = (name: string): string | undefined => (variables[name] === '' ? undefined : variables[name]);
  const single = {
    registry: set('BROKERS_REGISTRY_MIRROR'),
    debian: set('BROKERS_DEBIAN_MIRROR'),
    maven: set('BROKERS_MAVEN_MIRROR'),
    go: set('BROKERS_GO_MIRROR'),
  };
  return {
    ...mirrors,
    ...mirrorsOf('BROKERS_MIRRORS', set('BROKERS_MIRRORS')),
    ...mirrorsOf('a variable of the environment', single),
  };
}

function checked(subject: ErrorSubject, name: string, value: unknown): string {
  if (!Object.hasOwn(FORMS, name))
    throw new ValidationError(
      subject,
      `mirrors are registry, debian, maven and go, got ${name}: leave it out`,
    );
  const kind = name as keyof Mirrors;
  if (typeof value === 'string' && FORMS[kind].test(value)) return value.replace(/\/+$/, '');
  // An address may hold a password.
  throw new ValidationError(subject, `mirrors.${name} must look like ${CHINA[kind]}, without a login`);
}

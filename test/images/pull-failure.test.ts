import { BuildSpec } from '../../lib/images/build-spec';
import * as debianBase from '../../lib/images/debian-base';
import { ImageBuilder } from '../../lib/images/image-builder';
import { Mirrors } from '../../lib/images/mirrors';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { RecordingEngine } from './recording-engine';

const PING = 'Error response from daemon: Get "https://registry-1.docker.io/v2/":';
const MANIFEST = 'https://registry-1.docker.io/v2/library/app/manifests/1';
const CONTAINERD = 'Error response from daemon: failed to resolve reference "docker.io/library/app:1":';
const PODMAN = 'Error: initializing source docker://app:1:';
const NO_DNS = `${PING} dial tcp: lookup registry-1.docker.io on 192.0.2.53:53: no such host`;
const EXPIRED = `Error response from daemon: Head "${MANIFEST}": unauthorized: personal access token is expired`;
const MISSING =
  'Error response from daemon: manifest for app:1 not found: manifest unknown: manifest unknown';
const PRIVATE =
  "pull access denied for app, repository does not exist or may require 'docker login': denied:";

/** The forms in which Docker's two image stores, Docker Desktop and Podman report a network error. */
const UNREACHABLE = [
  NO_DNS,
  `${PING} dial tcp: lookup registry-1.docker.io on 192.0.2.53:53: server misbehaving`,
  `${PING} net/http: request canceled while waiting for connection (Client.Timeout exceeded while awaiting headers)`,
  `${PING} context deadline exceeded`,
  `${PING} net/http: TLS handshake timeout`,
  `${PING} EOF`,
  'Error response from daemon: Get "http://hub.example.com:5000/v2/": EOF',
  `${PING} read tcp 192.0.2.1:54336->192.0.2.2:443: read: connection reset by peer`,
  `${PING} proxyconnect tcp: dial tcp 127.0.0.1:1080: connect: connection refused`,
  `${PING} unable to connect to 192.0.2.2:443. Do you need an HTTP proxy?`,
  `${PING} Forbidden`,
  `${PING} Service Unavailable`,
  `${PING} x509: certificate is valid for *.example.com, example.com, not registry-1.docker.io`,
  'error pulling image configuration: download failed after attempts=6: dial tcp 192.0.2.3:443: i/o timeout',
  `${CONTAINERD} failed to do request: Head "${MANIFEST}": dial tcp 192.0.2.2:443: connect: network is unreachable`,
  `${CONTAINERD} failed to authorize: failed to fetch anonymous token: Get "https://auth.docker.io/token": EOF`,
  `${PODMAN} pinging container registry registry-1.docker.io: dial udp 192.0.2.53:53: socket: permission denied`,
];

/** Each message, and a part of its fix. */
const OTHERS = [
  [EXPIRED, '`docker logout`'],
  ['Error response from daemon: unauthorized: incorrect username or password', '`docker logout`'],
  [`Error response from daemon: Head "${MANIFEST}": denied: denied`, '`docker logout`'],
  [`${CONTAINERD} failed to fetch oauth token: unexpected status: 401 Unauthorized`, '`docker logout`'],
  [`${CONTAINERD} unexpected status from HEAD request to ${MANIFEST}: 403 Forbidden`, '`docker logout`'],
  [`${PODMAN} unable to retrieve auth token: invalid username/password: unauthorized`, '`docker logout`'],
  [
    'error getting credentials - err: exec: "docker-credential-desktop": executable file not found in $PATH, out: ``',
    'credsStore',
  ],
  [
    'error getting credentials - err: exit status 1, out: `dial tcp 192.0.2.4:443: i/o timeout`',
    'credsStore',
  ],
  ['failed to register layer: write /usr/lib/libc.so.6: no space left on device', 'Free space'],
  ['Error response from daemon: toomanyrequests: pull rate limit reached', 'Try again later'],
  [
    `${CONTAINERD} unexpected status from HEAD request to ${MANIFEST}: 429 Too Many Requests`,
    'Try again later',
  ],
  ['Error response from daemon: received unexpected HTTP status: 503 Service Unavailable', 'Try again later'],
  [
    `${PING} tls: failed to verify certificate: x509: certificate signed by unknown authority`,
    'trust the CA',
  ],
  [`${PING} Proxy Authentication Required`, 'proxy settings'],
  ['error during connect: Post "http://192.0.2.5:2375/images/create": dial tcp: i/o timeout', 'DOCKER_HOST'],
  [MISSING, 'with the digest that this package pins, and other bytes are refused'],
  ['manifest verification failed for digest sha256:0123', 'has served other bytes'],
  [
    'failed commit on ref "layer-sha256:0123": unexpected commit digest sha256:4567',
    'has served other bytes',
  ],
  [`${PRIVATE} requested access to the resource is denied`, 'Run `docker login`'],
  ['x509: certificate is valid for www.example.com, not hub.example.com', 'when `docker pull '],
  ['no matching manifest for linux/amd64 in the manifest list entries', 'when `docker pull '],
  ['unexpected EOF', 'when `docker pull '],
] as const;

/** How the two image stores show that DaoCloud does not have an image on its allow list. */
const NOT_ALLOWED = [
  `${PRIVATE} this image is not in the allowlist.`,
  `${CONTAINERD} unexpected status from HEAD request to https://docker.m.daocloud.io/v2/app/manifests/1: 403 Forbidden`,
];

const MIRROR = { registry: 'hub.example.com:5000/cache' };
const RABBITMQ = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' });
const PROXY = buildSpecFor('test', { kind: 'proxy', version: '3.2' });
const KAFKA = buildSpecFor('test', { kind: 'kafka', version: '4.4' });
/** Copies its program from an image that has a pinned digest, like the images of the others. */
const BACKUP: BuildSpec = {
  ...buildSpecFor('test', { kind: 'backup', version: '0.19' }),
  programs: { RESTIC: RABBITMQ.official ?? '' },
};

/** An engine whose pulls fail with `errors`, and then with the last of them. Only Kafka needs a base. */
function failingEngine(spec: BuildSpec, ...errors: string[]): RecordingEngine {
  const images = spec === KAFKA ? {} : { [`cdktf-brokers/debian:${spec.debian}`]: 'debian' as const };
  return new RecordingEngine(images, () => (errors.length > 1 ? errors.shift() : errors[0]));
}

function provide(engine: RecordingEngine, spec: BuildSpec, mirrors: Mirrors = {}): Promise<string> {
  return new ImageBuilder(engine, { recipes: RECIPES_FOLDER, mirrors, print: () => undefined }).provide(spec);
}

beforeEach(() => {
  // Test files share their modules, so `vi.mock` would miss a builder that an earlier file loaded.
  vi.spyOn(debianBase, 'buildDebianBase').mockResolvedValue();
  vi.useFakeTimers().setTimerTickMode('nextTimerAsync');
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe.each([RABBITMQ, PROXY, KAFKA, BACKUP])('a failed pull for $kind', (spec) => {
  it.each(UNREACHABLE)('falls back to a build: %s', async (error) => {
    const engine = failingEngine(spec, error);
    await provide(engine, spec);
    expect(engine.verbs).toEqual(['pull', 'pull', 'pull', 'build']);
    expect(debianBase.buildDebianBase).toHaveBeenCalledTimes(spec === KAFKA ? 1 : 0);
  });

  it.each(OTHERS)("stops with Docker's message, and then the fix: %s", async (error, fix) => {
    const engine = failingEngine(spec, error);
    const message = await provide(engine, spec).catch(String);
    expect(message.split(`${error.replace('Error response from daemon: ', '')}. `)[1]).toContain(fix);
    expect(engine.verbs).not.toContain('build');
    expect(debianBase.buildDebianBase).not.toHaveBeenCalled();
  });

  it('stops if only one attempt has reached the registry', async () => {
    await expect(provide(failingEngine(spec, NO_DNS, EXPIRED, NO_DNS), spec)).rejects.toThrow('is expired');
  });

  it('names the mirror that has rejected the credentials', async () => {
    await expect(provide(failingEngine(spec, EXPIRED), spec, MIRROR)).rejects.toThrow(
      /`docker logout hub.example.com:5000` to pull without credentials$/,
    );
  });
});

describe('a mirror without the image', () => {
  it.each([MISSING, ...NOT_ALLOWED])("never leads to Debian's build of a product: %s", async (error) => {
    await expect(provide(failingEngine(RABBITMQ, error), RABBITMQ, MIRROR)).rejects.toThrow(
      "To use Debian's build instead",
    );
  });

  it.each([MISSING, PRIVATE, ...NOT_ALLOWED])('lets a program be compiled: %s', async (error) => {
    const engine = failingEngine(BACKUP, error);
    await provide(engine, BACKUP, MIRROR);
    expect(engine.changes.at(-1)).toMatch(/^build (?!.*RESTIC)/);
  });

  it.each(NOT_ALLOWED)("does so too if it is in the engine's own settings: %s", async (error) => {
    await expect(provide(failingEngine(BACKUP, error), BACKUP)).resolves.toBe(BACKUP.name);
  });

  it('lets the base be built, unless it may only need a login', async () => {
    await expect(provide(failingEngine(KAFKA, PRIVATE), KAFKA, MIRROR)).rejects.toThrow('docker login');
    await provide(failingEngine(KAFKA, MISSING), KAFKA, MIRROR);
    expect(debianBase.buildDebianBase).toHaveBeenCalledOnce();
  });
});

it("names the mirrors for China if Docker Hub is unreachable, and imageSource is 'official'", async () => {
  const spec = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' }, { imageSource: 'official' });
  await expect(provide(failingEngine(spec, NO_DNS), spec)).rejects.toThrow(/no such host\. .* 'china'/);
});

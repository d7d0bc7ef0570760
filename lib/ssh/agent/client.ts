import { mkdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { shortDigest } from '../../core/model/text/digest';
import { shellQuote } from '../../core/node/container-options';
import { UnreachableMachineError } from '../../machine/agent/pool/pool';
import { AccessCause } from '../../rollout/agent/access-problem';
import { AgentError } from '../../rollout/agent/agent-error';
import { lastLine, pause } from '../../rollout/agent/engine/engine';
import { parseLogin } from './login';
import { startSsh } from './process';
import { IN_HOME, SshAccess } from './request';

/** The exit code of `ssh` for its own failures. Any other is that of the command. */
export const SSH_FAILURE_CODE = 255;
const CONNECT_SECONDS = 15;
/** These take precedence over the user's configuration. */
const OPTIONS = {
  BatchMode: 'yes',
  StrictHostKeyChecking: 'yes',
  ConnectTimeout: CONNECT_SECONDS,
  ServerAliveInterval: 5,
  ServerAliveCountMax: 3,
  ClearAllForwardings: 'yes',
  ForwardAgent: 'no',
  RemoteCommand: 'none',
  LogLevel: 'INFO',
};
/** Lets the next step of a deploy find the connection open. */
const PERSIST_SECONDS = 10;
/** macOS allows a socket 104 bytes, of which `ssh` takes 17. */
const MAX_SOCKET_PATH_BYTES = 86;
/** Printed on standard error once the login shell has started our command. What follows is from `sudo`. */
const LOGGED_IN = '@brokers-login';
/**
 * The only text that the login shell parses, apart from a path. Inside single quotes, fish interprets
 * backslashes, and csh exclamation marks and line breaks, so it has none. `exec` skips the shell's exit
 * hooks.
 */
const ROOT_SHELL = `exec /bin/sh -c 'echo ${LOGGED_IN} >&2; test "$(id -u)" = 0 || exec sudo -n sh "$@"; exec sh "$@"' sh`;
/** `ssh` reports its reason only as text. Any other text counts as a failed login, which stops everything. */
const SILENCE = /timed out|No route to host|Connection refused|is unreachable|Host is down|not responding/i;
/** The `ssh` for the jump host fails to connect, and then ours loses its proxy, which has no address. */
const JUMP_HOST_DOWN = /^ssh: connect to host .*(?:UNKNOWN port 65535|_exchange_identification)/ms;

/** OpenSSH's client for one machine. All processes of this user share one connection to it. */
export class SshClient {
  /** Names the machine as the user would. */
  public readonly target: readonly string[];
  /** How many connections a failed attempt has made, as `diagnose` last found. */
  public connectionsPerFailure = 1;
  private readonly socket: string | undefined;

  public constructor(
    public readonly login: string,
    { config }: SshAccess,
  ) {
    const parts = parseLogin(login);
    if (parts === undefined)
      throw new AgentError(`the deployment record has an invalid login: ${JSON.stringify(login)}`);
    const { destination, port } = parts;
    this.target = [
      ...(config === undefined ? [] : ['-F', resolve(config.replace(IN_HOME, homedir))]),
      ...(port === undefined ? [] : ['-p', port]),
      destination,
    ];
    this.socket = socketFor(this.target);
  }

  /**
   * Returns the arguments of `ssh` that start `sh` as root.
   * @param script path of a file for it to run, which needs no quotes. Without one, it reads standard input
   */
  public argumentsFor(script?: string, hasTerminal = false): readonly string[] {
    const shared = this.socket && {
      ControlMaster: 'auto',
      ControlPersist: PERSIST_SECONDS,
      ControlPath: `"${this.socket.replaceAll('%', '%%')}"`,
    };
    return [
      ...Object.entries({ ...OPTIONS, ...shared }).map(([name, value]) => `-o${name}=${value}`),
      hasTerminal ? '-qt' : '-T',
      ...this.target,
      script === undefined ? ROOT_SHELL : `${ROOT_SHELL} ${script}`,
    ];
  }

  /** Runs `connect` while no other process does, since each would open a connection of its own. */
  public async withLock<Result>(connect: () => Promise<Result>): Promise<Result> {
    if (this.socket === undefined) return connect();
    const lock = `${this.socket}.lock`;
    const deadline = Date.now() + CONNECT_SECONDS * 1000;
    // An old lock is ignored, since a killed process leaves its lock behind.
    const isFresh = (): boolean =>
      Date.now() - (statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()) <
      CONNECT_SECONDS * 1000;
    while (!isMade(lock) && isFresh() && Date.now() < deadline) await pause(20);
    try {
      return await connect();
    } finally {
      rmSync(lock, { recursive: true, force: true });
    }
  }

  /**
   * Works as `failure`. With a shared connection, `ssh` discards the errors of a jump host, so this connects
   * once more to tell a server that is down from a jump host that is down or rejects the login.
   */
  public async diagnose(code: number, stderr: string): Promise<UnreachableMachineError> {
    const hidesReason = stderr.includes('closed by UNKNOWN') && !SILENCE.test(stderr);
    this.connectionsPerFailure = hidesReason ? 2 : 1;
    if (!hidesReason) return this.failure(code, stderr);
    const { child, ended } = startSsh(['-oControlPath=none', '-oControlPersist=no', ...this.argumentsFor()]);
    const limit = setTimeout(() => child.kill('SIGKILL'), 2 * CONNECT_SECONDS * 1000);
    child.stdin.end();
    child.stdout.resume();
    const again = await ended;
    clearTimeout(limit);
    return this.failure(code, again.code === SSH_FAILURE_CODE ? again.stderr : stderr);
  }

  /** Explains why `ssh` exited before its command started. */
  public failure(code: number, stderr: string): UnreachableMachineError {
    const [ofLogin = '', ofSudo] = stderr.split(`${LOGGED_IN}\n`);
    const said = lastLine(ofSudo ?? ofLogin).replace(/\.$/, '') || `ssh exited with ${code}`;
    const byHand = ['ssh', ...this.target].map(shellQuote).join(' ');
    const loginFailure = (reason: string, fix: string, cause?: AccessCause): UnreachableMachineError =>
      new UnreachableMachineError(reason, fix, false, cause);
    if (code !== SSH_FAILURE_CODE) {
      if (ofSudo === undefined)
        return loginFailure(
          `its login shell does not run commands (${said})`,
          `check the user's shell and its start-up files: ${byHand} true must succeed`,
        );
      return loginFailure(
        `its user cannot become root (${said})`,
        ofSudo.includes('must have a tty')
          ? 'log in as root, or add Defaults:USER !requiretty with visudo'
          : 'log in as root, or give the user NOPASSWD: ALL with visudo',
        'ssh-sudo',
      );
    }
    if (stderr.includes('HAS CHANGED')) {
      return loginFailure(
        'its host key has changed',
        `find out why. If the machine is new, remove the old key with ssh-keygen -R, and run ${byHand}`,
        'ssh-host-key',
      );
    }
    if (stderr.includes('Host key verification failed'))
      return loginFailure(
        'its host key is not known',
        `run ${byHand} once, and compare the fingerprint`,
        'ssh-host-key',
      );
    if (stderr.includes('Permission denied ('))
      return loginFailure(
        `it accepts none of your keys (${said})`,
        'load the key with ssh-add, or install it with ssh-copy-id',
        'ssh-key',
      );
    const silence = stderr.split('\n').find((line) => SILENCE.test(line));
    if (silence === undefined) return loginFailure(`the login failed (${said})`, `try ${byHand}`);
    if (JUMP_HOST_DOWN.test(stderr))
      return loginFailure(`its jump host does not answer (${silence.trim()})`, `try ${byHand}`);
    return new UnreachableMachineError(
      `it does not answer (${silence.trim()})`,
      'start it, or put another machine in its place',
      true,
    );
  }
}

/** Returns undefined if connections cannot be shared. Each process then has its own. */
function socketFor(target: readonly string[]): string | undefined {
  const folder = join(homedir(), '.cache/cdktf-brokers/ssh');
  const path = join(folder, shortDigest(target.join(' ')));
  if (process.platform === 'win32' || Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES) return undefined;
  return isMade(folder, true) ? path : undefined;
}

function isMade(folder: string, recursive = false): boolean {
  try {
    mkdirSync(folder, { recursive, mode: 0o700 });
    return true;
  } catch {
    return false;
  }
}

import { IResolveContext, Lazy, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ValidationError } from '../../core/model/errors';
import { GroupSpec } from '../../core/model/hosts/host';
import { ScriptSpec } from '../../core/model/hosts/service';
import { hasExpression } from '../../core/model/options/unresolved';
import { ISecret } from '../../core/model/secrets/secret';
import { shortDigest } from '../../core/model/text/digest';
import { digestOfArchive } from '../../core/node/archive';
import { TOKEN } from '../../core/terraform/expressions/text';
import { afterSynth } from '../../core/terraform/synth/synth-hook';
import { AgentInput } from '../agent/input';
import { ARCHIVE_MARKER, DeclaredGroup, Marker, VALUE_VARIABLE } from '../agent/request';
import { secretExpression } from './secrets';

const FOLDER = 'requests';
/** Previous requests are kept for a day: a running deploy or a saved plan may still name one. */
const KEPT_MILLISECONDS = 24 * 3600 * 1000;
/**
 * Linux gives all variables of a process 2 MiB by default. A password of 64 characters takes 117 bytes. macOS
 * allows about half as many.
 */
const MAX_VALUES = 15_000;
/** This member does not affect the file's name, so a change to one stack leaves the JSON of others alone. */
const OTHER_STACKS = 'otherStacks';
/** Captures a string token or a number token. */
const TOKENS = new RegExp(String.raw`(${TOKEN.source}|-\d\.\d+e\+\d{3})`);

type Variables = Record<string, string>;

interface RenderedRequest {
  readonly path: string;
  readonly text: string;
  readonly values: Variables;
  /** The archives of scripts, by the names of their files. */
  readonly archives: ReadonlyMap<string, readonly ScriptSpec[]>;
  readonly spec: unknown;
  /** Computed at its first use. */
  hostsDigest?: string;
  /** Whether cdktf was still looking for references between stacks. */
  readonly preparing: boolean;
}

/** Writes the request of a group at synth. `readRequest` reads it. */
export class RequestFile<Spec = GroupSpec> extends Construct {
  /** The `request` of an agent's input, a token. It refers to no resource, so destroy steps can use it. */
  public readonly path = Lazy.stringValue({ produce: (context) => this.renderOnce(context).path });
  /** A token that changes with the declared hosts, their services and their files. */
  public readonly hostsDigest = Lazy.stringValue({
    produce: (context) => {
      const rendered = this.renderOnce(context);
      return (rendered.hostsDigest ??= digestHosts(rendered.text));
    },
  });
  /** Returns the variables with the values of the markers. */
  public readonly values = (context: IResolveContext): Variables => this.renderOnce(context).values;
  /** Secrets by their placeholders. */
  private readonly secrets = new Map<string, ISecret>();
  private rendered: RenderedRequest | undefined;

  /** @param spec is called at synth, so that late declarations count */
  public constructor(
    scope: Construct,
    id: string,
    private readonly spec: () => Spec,
    private readonly declare: (spec: Spec) => Pick<DeclaredGroup, 'name'>,
  ) {
    super(scope, id);
    afterSynth(TerraformStack.of(this), this.write.bind(this));
  }

  /** Returns the string that stands for the value of `secret` in a declared group. */
  public secret(secret: ISecret): string {
    const placeholder = `@@secret ${secret.value}`;
    this.secrets.set(placeholder, secret);
    return placeholder;
  }

  /** Returns the input of an agent that a command starts. Call it after the stack is synthesised. */
  public forCommands(): AgentInput {
    return { request: this.rendered?.path ?? '' };
  }

  /** Returns the request with its tokens. Call it at synth. */
  public describe(): object {
    return this.declare(this.spec());
  }

  /** Writes the file into the folder of the stack, once that has been synthesised. */
  public write(directory: string): void {
    if (this.rendered === undefined) return;
    const path = join(directory, this.rendered.path);
    mkdirSync(dirname(path), { recursive: true });
    for (const [name, scripts] of this.rendered.archives)
      writeAtomically(join(dirname(path), name), JSON.stringify(scripts));
    writeAtomically(path, this.rendered.text);
    removeOldRequests(directory);
  }

  private renderOnce(context: IResolveContext): RenderedRequest {
    const spec = this.spec();
    // A synth resolves a stack twice, and aspects may change the stack in between.
    if (
      this.rendered === undefined ||
      this.rendered.spec !== spec ||
      this.rendered.preparing !== context.preparing
    )
      this.rendered = this.render(spec, context);
    return this.rendered;
  }

  private render(spec: Spec, context: IResolveContext): RenderedRequest {
    const request = this.declare(spec);
    const markers = new Markers(context, this.secrets);
    const stringify = (omitted?: string): string =>
      JSON.stringify(
        request,
        (key, value: unknown) => (key === omitted ? undefined : (markers.markerOf(value, key) ?? value)),
        1,
      );
    const text = stringify();
    const { expressions } = markers;
    if (expressions.size > MAX_VALUES) {
      throw new ValidationError(
        request.name,
        `a group can have at most ${MAX_VALUES} different secrets and Terraform expressions, got ` +
          `${expressions.size}. Declare fewer users with their own password.`,
      );
    }
    const own = text.includes(OTHER_STACKS) ? stringify(OTHER_STACKS) : text;
    const digest = createHash('sha256').update(own).digest('hex').slice(0, 12);
    return {
      path: `${FOLDER}/${request.name.replace(/[^\w-]/g, '-')}-${digest}.json`,
      text,
      values: Object.fromEntries(
        [...expressions].map(([value, number]) => [`${VALUE_VARIABLE}${number}`, value]),
      ),
      archives: markers.archives,
      spec,
      preparing: context.preparing,
    };
  }
}

/** A running agent must not read half a file. */
function writeAtomically(path: string, text: string): void {
  writeFileSync(`${path}.${process.pid}`, text);
  renameSync(`${path}.${process.pid}`, path);
}

function digestHosts(request: string): string {
  const { hosts } = JSON.parse(request) as DeclaredGroup;
  return shortDigest(
    JSON.stringify(hosts, (key, value: unknown) => (key === OTHER_STACKS ? undefined : value)),
  );
}

/** Removes the requests that no synth has written for a day from the folder of a synthesised stack. */
export function removeOldRequests(directory: string): void {
  const folder = join(directory, FOLDER);
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const written = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (Date.now() - written > KEPT_MILLISECONDS) rmSync(join(folder, name), { force: true });
  }
}

/** Replaces tokens and archives by markers, and gives each distinct Terraform expression a number. */
class Markers {
  public readonly expressions = new Map<string, number>();
  public readonly archives = new Map<string, readonly ScriptSpec[]>();
  private readonly parts = new Map<string, string | number>();

  public constructor(
    private readonly context: IResolveContext,
    private readonly secrets: ReadonlyMap<string, ISecret>,
  ) {}

  /** Returns undefined for a value without tokens. */
  public markerOf(value: unknown, key: string): Marker | string | undefined {
    if (key === 'scripts' && Array.isArray(value)) return this.referTo(value as readonly ScriptSpec[]);
    if (typeof value !== 'string' && typeof value !== 'number') return undefined;
    if (this.secrets.has(String(value))) return { '@secret': [this.partOf(String(value))] };
    const pieces = String(value).split(TOKENS);
    if (pieces.length === 1) return undefined;
    // Every second piece is a token.
    const parts = pieces.map((piece, index) => (index % 2 === 0 ? piece : this.partOf(piece)));
    // Commands read the file as it is, so a string that is known at synth gets no marker.
    if (typeof value === 'string' && parts.every((part) => typeof part === 'string')) return parts.join('');
    const kind = typeof value === 'number' ? '@number' : '@text';
    return { [kind]: parts.filter((part) => part !== '') };
  }

  private referTo(scripts: readonly ScriptSpec[]): Marker | undefined {
    const digest = digestOfArchive(scripts);
    if (digest === undefined) return undefined;
    const name = `scripts-${digest}.json`;
    this.archives.set(name, scripts);
    return { [ARCHIVE_MARKER]: name };
  }

  private partOf(token: string): string | number {
    const part = this.parts.get(token) ?? this.resolve(token);
    this.parts.set(token, part);
    return part;
  }

  private resolve(token: string): string | number {
    const secret = this.secrets.get(token);
    // A sensitive variable would hide all the agent's output. Terraform never shows or keeps variables.
    const value =
      secret === undefined
        ? String(this.context.resolve(token))
        : `\${nonsensitive(sensitive(base64encode(${secretExpression(this.context, secret)})))}`;
    if (!hasExpression(value)) return value;
    const number = this.expressions.get(value) ?? this.expressions.size;
    this.expressions.set(value, number);
    return number;
  }
}

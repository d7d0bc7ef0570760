import { Fn, TerraformLocal } from 'cdktf';
import { Construct } from 'constructs';
import { gzipSync } from 'node:zlib';
import { terraformText } from '../core/terraform/text';

/** A script as it stands in user data. */
export interface PackedScript {
  /** Terraform expression of its text, compressed and in base64. */
  readonly expression: string;
  /** Estimate of that: Terraform compresses a little differently. */
  readonly estimate: string;
}

/** The scripts that machines of a group have alike: one Terraform local each, and not one for each machine. */
export class PackedScripts extends Construct {
  private readonly scripts = new Map<string, readonly (PackedScript & { readonly text: string })[]>();

  /** The script at `path` of those machines that have it with this text: what else they run may ask for another. */
  public pack(path: string, text: string): PackedScript {
    const all = this.scripts.get(path) ?? [];
    const known = all.find((script) => script.text === text);
    if (known !== undefined) return known;
    const local = all.length === 0 ? path : `${path}-${all.length + 1}`;
    const expression = packedExpression(this, local, terraformText(text));
    const script = { text, expression, estimate: packedEstimate(text) };
    this.scripts.set(path, [...all, script]);
    return script;
  }
}

/** Terraform expression of the file at `path`, compressed and in base64; `text` is what Terraform reads, or a token of it. */
export function packedExpression(scope: Construct, path: string, text: string): string {
  const local = new TerraformLocal(scope, path.slice(1).replace(/\W+/g, '-'), text);
  return Fn.base64gzip(local.asString);
}

/** Estimate of that: Terraform compresses a little differently. */
export function packedEstimate(text: string): string {
  return gzipSync(text).toString('base64');
}

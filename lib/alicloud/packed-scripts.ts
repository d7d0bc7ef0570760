import { Construct } from 'constructs';
import { terraformText } from '../core/terraform/text';
import { packedEstimate, packedExpression } from './packed-text';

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

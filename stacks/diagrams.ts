import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ValidationError } from 'cdktf-brokers';
import { drawStack } from 'cdktf-brokers/diagram';
import { createApp } from './app';

/** The folder of the manual's diagrams, relative to the project. */
export const DIAGRAMS = join('docs', 'pictures');

/** A diagram of the documentation. */
export interface DocumentationDiagram {
  /** Name of its file without `.svg`. */
  readonly name: string;
  readonly stack: string;
  /** As in the process environment, e.g. `BROKERS_PROD_CIDR`; those of the process don't count. @default none */
  readonly variables?: Readonly<Record<string, string>>;
}

/** The diagrams that the documentation shows; `root` is the folder of the project. */
export function documentationDiagrams(root: string): readonly DocumentationDiagram[] {
  const text = readFileSync(join(root, DIAGRAMS, 'pictures.json'), 'utf8');
  return JSON.parse(text) as readonly DocumentationDiagram[];
}

/**
 * Draws a stack of the project, as an SVG document.
 * @param variables the process environment, which can replace settings of an environment
 * @throws ValidationError for a stack that does not exist, and for bad settings
 */
export async function drawDiagram(stack: string, variables: NodeJS.ProcessEnv): Promise<string> {
  const { children } = createApp(variables).node;
  const found = children.find(({ node }) => node.id === stack);
  if (found !== undefined) return drawStack(found);
  const names = children.map(({ node }) => node.id).join(', ');
  throw new ValidationError('diagram', `there is no stack ${stack}: use one of ${names}`);
}

/** Turns YAML into plain values, so that no name or text changes on the way. */
import {
  Composer,
  isAlias,
  isMap,
  isScalar,
  Lexer,
  LineCounter,
  ParsedNode,
  Parser,
  Scalar,
  YAMLMap,
} from 'yaml';
import { ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';
import { AmbiguousNumber } from '../schema/ambiguous-number';
import { isRecord } from '../schema/values';

/** Valibot drops these keys from every map. */
const RESERVED_KEYS = ['__proto__', 'constructor', 'prototype'];
const TOO_DEEP = `maps and lists must be nested at most ${LIMITS.depth} deep`;

/** A value, with its size and depth when its aliases are expanded. */
interface Measured {
  readonly value: unknown;
  readonly characters: number;
  readonly depth: number;
}

/**
 * Parses one YAML document, with merge keys. A number in an unusual spelling becomes an `AmbiguousNumber`.
 * @param source where it is from, for the message
 * @throws ValidationError for invalid YAML, a key that would not stay as written, and input beyond `LIMITS`
 */
export function readYaml(source: string, text: string): unknown {
  return new YamlReader(source).read(text);
}

/** The library's own conversion takes quadratic time in the number of keys, and in that of aliases. */
class YamlReader {
  private readonly lines = new LineCounter();
  /** An anchor has no value until its node ends. */
  private readonly anchors = new Map<string, Measured | undefined>();
  private readonly problems: string[] = [];

  public constructor(private readonly source: string) {}

  public read(text: string): unknown {
    const parser = new Parser(this.lines.addNewLine);
    this.lines.addNewLine(0);
    const tokens = Iterator.from(new Lexer().lex(text)).flatMap((lexeme) => {
      // The stack also holds the document and a scalar.
      if (parser.stack.length > LIMITS.depth + 2) this.fail(parser.offset, TOO_DEEP);
      return parser.next(lexeme);
    });
    const [document, second] = new Composer({ uniqueKeys: false }).compose([...tokens, ...parser.end()]);
    if (second !== undefined) this.fail(second.range[0], 'a second document begins: keep one in each file');
    const [error] = [...(document?.errors ?? []), ...(document?.warnings ?? [])];
    if (error !== undefined) this.fail(error.pos[0], error.message);
    const { value } = this.convert(document?.contents ?? null);
    if (this.problems.length === 0) return value;
    throw new ValidationError(this.source, `these keys cannot be used:\n${this.problems.join('\n')}`);
  }

  private convert(node: ParsedNode | null): Measured {
    if (node === null) return { value: null, characters: 1, depth: 0 };
    const [start] = node.range;
    if (isAlias(node)) {
      const fix = this.anchors.has(node.source) ? 'is within its own anchor' : 'has no anchor before it';
      return this.anchors.get(node.source) ?? this.fail(start, `the alias *${node.source} ${fix}`);
    }
    if (node.anchor !== undefined) this.anchors.set(node.anchor, undefined);
    const result = isScalar(node)
      ? { value: this.convertScalar(node), characters: node.source.length + 1, depth: 0 }
      : isMap(node)
        ? this.convertMap(node)
        : measureList(node.items.map((item) => this.convert(item)));
    if (result.depth > LIMITS.depth) this.fail(start, TOO_DEEP);
    if (result.characters > LIMITS.expandedYamlCharacters)
      this.fail(start, `aliases must expand to at most ${LIMITS.expandedYamlCharacters} characters`);
    if (node.anchor !== undefined) this.anchors.set(node.anchor, result);
    return result;
  }

  private convertScalar({ value, source, range }: Scalar.Parsed): unknown {
    if (typeof value === 'number')
      return String(value) === source ? value : new AmbiguousNumber(source, value);
    // YAML 1.1 also has dates and binary data, which no setting takes.
    if (typeof value === 'object' && value !== null) this.fail(range[0], 'put this value in quotes');
    return typeof value === 'symbol' ? source : value;
  }

  /** The map's own keys win over merged ones, and an earlier merged map wins over a later one. */
  private convertMap({ items }: YAMLMap.Parsed): Measured {
    const entries = new Map<string, unknown>();
    const own = new Set<string>();
    const parts = items.flatMap(({ key, value }) => {
      const [name, member] = [this.convert(key), this.convert(value)];
      if (isScalar(key) && key.type === 'PLAIN' && name.value === '<<') {
        for (const map of [member.value].flat()) {
          if (!isRecord(map)) this.fail(key.range[0], '<< must merge a map or a list of maps');
          for (const [each, merged] of Object.entries(map)) entries.getOrInsert(each, merged);
        }
      } else {
        const text = this.nameOf(key, name.value);
        if (own.has(text)) this.report(key, `the map has the key ${text} twice: keep one`);
        own.add(text);
        entries.set(text, member.value);
      }
      return [name, member];
    });
    return { ...measureList(parts), value: Object.fromEntries(entries) };
  }

  private nameOf(key: ParsedNode, value: unknown): string {
    if (value instanceof AmbiguousNumber) {
      this.report(key, value.describe());
      return value.written;
    }
    if (typeof value === 'object' && value !== null)
      this.fail(key.range[0], 'a key must be a name, got a map or a list: put it in quotes');
    const name = String(value);
    if (isScalar(key) && key.source !== name)
      this.report(key, `YAML reads the key "${key.source}" as ${name}: put the name in quotes`);
    if (RESERVED_KEYS.includes(name))
      this.report(key, `${name} cannot be a key here: choose another name, or declare it in TypeScript`);
    return name;
  }

  private report({ range }: ParsedNode, problem: string): void {
    this.problems.push(`  line ${this.lines.linePos(range[0]).line}: ${problem}`);
  }

  private fail(offset: number, problem: string): never {
    const { line, col } = this.lines.linePos(offset);
    throw new ValidationError(this.source, `cannot be read as YAML: line ${line}, column ${col}: ${problem}`);
  }
}

function measureList(items: readonly Measured[]): Measured {
  return {
    value: items.map(({ value }) => value),
    characters: items.reduce((sum, { characters }) => sum + characters, 1),
    depth: items.reduce((most, { depth }) => Math.max(most, depth), 0) + 1,
  };
}

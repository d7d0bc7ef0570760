/** Reads the part of Erlang's "External Term Format" that a record of managed objects uses. */
import { inflateSync } from 'node:zlib';

const TAG = {
  float: 70,
  compressed: 80,
  smallInteger: 97,
  integer: 98,
  latinAtom: 100,
  tuple: 104,
  emptyList: 106,
  byteList: 107,
  list: 108,
  binary: 109,
  bigInteger: 110,
  map: 116,
  atom: 119,
} as const;

/**
 * Decodes the result of `term_to_binary`. Tuples become arrays, and binaries and atoms become strings, except
 * for the booleans.
 * @throws Error for other terms, and for incomplete input
 */
export function decodeTerm(bytes: Buffer): unknown {
  // A version comes first. A compressed term has its size after the tag.
  return new Reader(
    bytes[1] === TAG.compressed ? inflateSync(bytes.subarray(6)) : bytes.subarray(1),
  ).readTerm();
}

class Reader {
  private offset = 0;

  public constructor(private readonly bytes: Buffer) {}

  public readTerm(): unknown {
    const tag = this.readSize(1);
    switch (tag) {
      case TAG.latinAtom:
      case TAG.atom: {
        const name = this.take(this.readSize(tag === TAG.atom ? 1 : 2)).toString();
        return ['true', 'false'].includes(name) ? name === 'true' : name;
      }
      case TAG.binary:
        return this.take(this.readSize(4)).toString();
      case TAG.tuple:
        return this.readTerms(this.readSize(1));
      case TAG.emptyList:
        return [];
      case TAG.byteList:
        return [...this.take(this.readSize(2))];
      case TAG.list:
        // The last term is the empty tail.
        return this.readTerms(this.readSize(4) + 1).slice(0, -1);
      case TAG.map:
        return new Map(Array.from({ length: this.readSize(4) }, () => [this.readTerm(), this.readTerm()]));
      default:
        return this.readNumber(tag);
    }
  }

  private readNumber(tag: number): number {
    if (tag === TAG.smallInteger) return this.readSize(1);
    if (tag === TAG.integer) return this.take(4).readInt32BE();
    if (tag === TAG.float) return this.take(8).readDoubleBE();
    if (tag !== TAG.bigInteger) throw new Error(`unknown Erlang term with the tag ${tag}`);
    const [sign, ...digits] = this.take(this.readSize(1) + 1);
    return (sign === 0 ? 1 : -1) * digits.reduceRight((sum, digit) => sum * 256 + digit, 0);
  }

  private readTerms(length: number): readonly unknown[] {
    return Array.from({ length }, () => this.readTerm());
  }

  private readSize(bytes: number): number {
    return this.take(bytes).readUIntBE(0, bytes);
  }

  private take(length: number): Buffer {
    this.offset += length;
    return this.bytes.subarray(this.offset - length, this.offset);
  }
}

import fc from 'fast-check';
import { isPlain, plain } from './plain-text';
import { terraformText } from '../../../lib/core/terraform/text';

describe('a text as Terraform has it', () => {
  it('is read as what it was made from, whatever is in it', () => {
    const pieces = fc.constantFrom('$', '%', '{', '}', '"', '\\', '\n', 'a');
    fc.assert(
      fc.property(fc.array(pieces), (made) => {
        const text = made.join('');
        expect(plain(terraformText(text))).toBe(text);
        expect(isPlain(terraformText(text))).toBe(true);
      }),
      { examples: [[['$', '$', '{']], [['$', '{']]] },
    );
  });

  it('of many lines is a literal, and read as well', () => {
    const text = 'a "line" with ${this}\n'.repeat(2000);
    expect(terraformText(text)).toMatch(/^\$\{"/);
    expect(plain(terraformText(text))).toBe(text);
    expect(isPlain(terraformText(text))).toBe(true);
  });

  it.each(['${alicloud_vpc.vpc.id}', 'in ${var.name}', '${"a ${var.name}"}'])(
    'is not known before Terraform where it has an expression: %s',
    (text) => {
      expect(isPlain(text)).toBe(false);
    },
  );
});

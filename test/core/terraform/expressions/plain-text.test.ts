import * as fc from 'fast-check';
import { terraformText } from '../../../../lib/core/terraform/expressions/text';
import { isPlain, plain } from './plain-text';

describe('a string in a Terraform configuration', () => {
  it('is parsed back to the original, whatever it contains', async () => {
    const pieces = fc.constantFrom('$', '%', '{', '}', '"', '\\', '\n', 'a');
    await fc.assert(
      fc.property(fc.array(pieces), (made) => {
        const text = made.join('');
        expect(plain(terraformText(text))).toBe(text);
        expect(isPlain(terraformText(text))).toBe(true);
      }),
      { examples: [[['$', '$', '{']], [['$', '{']]] },
    );
  });

  it('with many lines is a literal, and is also parsed back', () => {
    const text = 'a "line" with ${this}\n'.repeat(2000);
    expect(terraformText(text)).toMatch(/^\$\{"/);
    expect(plain(terraformText(text))).toBe(text);
    expect(isPlain(terraformText(text))).toBe(true);
  });

  it.each(['${alicloud_vpc.vpc.id}', 'in ${var.name}', '${"a ${var.name}"}'])(
    'is unknown before apply if it has an expression: %s',
    (text) => {
      expect(isPlain(text)).toBe(false);
    },
  );
});

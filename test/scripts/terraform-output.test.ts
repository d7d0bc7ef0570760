import { joinLines } from '../e2e/support/terraform-output';

it.each([
  ['Terraform', '│ Error: to keep it, call\n│ recordMoves'],
  ['cdktf, in one chunk', 'brokers  │ Error: to keep it, call\n         │ recordMoves'],
  ['cdktf, in two chunks', 'prod-eu  │ Error: to keep it, call\nprod-eu  │ recordMoves'],
  ['Terraform without colours', '\nError: to keep it,\ncall recordMoves'],
])('joins the lines of an error of %s', (_, output) => {
  expect(joinLines(output)).toBe(' Error: to keep it, call recordMoves');
});

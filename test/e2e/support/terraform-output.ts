/**
 * Joins the output of Terraform or cdktf into one line, without the left border of errors and warnings.
 * cdktf prints the stack's name before the first line of each chunk that it reads, which can be any line of
 * an error. Those names are removed too.
 */
export function joinLines(output: string): string {
  return output.replace(/^[\w-]+ +│/gm, '').replace(/[\s│]+/g, ' ');
}

// Shapes the API reference of the site.
import { Comment, CommentTag, ReflectionKind } from 'typedoc';

/** Puts the props of constructors into a group of their own. */
export function groupProps({ project }) {
  const taken = new Set(
    project
      .getReflectionsByKind(ReflectionKind.ConstructorSignature)
      .flatMap(({ parameters = [] }) => parameters.map(({ type }) => type?.name)),
  );
  for (const member of project.children.flatMap(({ children = [] }) => children)) {
    const isProps = taken.has(member.name) && member.name.endsWith('Props');
    if (!isProps) continue;
    member.comment ??= new Comment();
    member.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: 'Props' }]));
  }
}

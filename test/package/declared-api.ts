import { join } from 'node:path';
import ts from 'typescript';

/** Reads the declaration files of an installed package, as a user's editor does. */
export class DeclaredApi {
  private readonly program: ts.Program;
  private readonly checker: ts.TypeChecker;

  /** @param entries the declaration file of each entry, relative to `folder` */
  public constructor(
    private readonly folder: string,
    private readonly entries: Readonly<Record<string, string>>,
  ) {
    const files = Object.values(entries).map((path) => join(folder, path));
    const options = { strict: true, module: ts.ModuleKind.Node16, target: ts.ScriptTarget.ES2022 };
    this.program = ts.createProgram(files, options);
    this.checker = this.program.getTypeChecker();
  }

  /** Lists the errors in the package's declaration files, which a user without `skipLibCheck` gets. */
  public listErrors(): readonly string[] {
    return this.program
      .getSourceFiles()
      .filter(({ fileName }) => fileName.startsWith(this.folder))
      .flatMap((file) => this.program.getSemanticDiagnostics(file))
      .map(
        ({ file, messageText }) =>
          `${file?.fileName ?? ''}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`,
      );
  }

  /** Returns the declarations that `entry` exports, by their exported names. */
  public exportsOf(entry: string): ReadonlyMap<string, ts.Symbol> {
    const file = this.program.getSourceFile(join(this.folder, this.entries[entry] ?? ''));
    const module = file && this.checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`the package has no entry ${entry}`);
    return new Map(
      this.checker
        .getExportsOfModule(module)
        .map((each) => [
          each.name,
          each.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(each) : each,
        ]),
    );
  }

  /** Lists the public members of a class's instances, without those of `Construct`. */
  public membersOf(entry: string, name: string): readonly string[] {
    const symbol = this.exportsOf(entry).get(name);
    if (symbol === undefined) throw new Error(`${entry} does not export ${name}`);
    return this.checker
      .getDeclaredTypeOfSymbol(symbol)
      .getProperties()
      .filter(
        ({ valueDeclaration: node }) =>
          node?.getSourceFile().fileName.startsWith(this.folder) === true && isPublic(node),
      )
      .map((member) => member.name)
      .filter((member) => !member.startsWith('#'))
      .sort();
  }

  /** Lists the constructs of `entry` that take options, each with the type of those. */
  public constructsOf(entry: string): readonly (readonly [name: string, options: string])[] {
    return [...this.exportsOf(entry)].flatMap(([name, symbol]) => {
      const [signature] = this.checker.getTypeOfSymbol(symbol).getConstructSignatures();
      const declaration = signature?.declaration;
      if (declaration === undefined || !ts.isConstructorDeclaration(declaration)) return [];
      const [scope, , options] = declaration.parameters;
      if (scope?.type?.getText() !== 'Construct' || options?.type === undefined) return [];
      return isPublic(declaration) ? [[name, options.type.getText()] as const] : [];
    });
  }
}

function isPublic(node: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;
}

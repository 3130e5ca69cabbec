// The fields of Babel's nodes that the counting of steps reads. Which of them a node has depends on its `type`.

/** Lines count from 1, and columns from 0. */
export interface Position {
  readonly line: number;
  readonly column: number;
  readonly index: number;
}

export interface SyntaxNode {
  readonly type: string;
  readonly loc: { readonly start: Position; readonly end: Position };
  /** Only loops and functions have it. A block has a list in its place. */
  readonly body: SyntaxNode;
  readonly name?: string;
  readonly kind?: string;
  readonly operator?: string;
  readonly computed?: boolean;
  readonly async?: boolean;
  /** Marks `for await`. */
  readonly await?: boolean;
  readonly id?: SyntaxNode;
  readonly init?: SyntaxNode | null;
  readonly left?: SyntaxNode;
  readonly right?: SyntaxNode;
  readonly callee?: SyntaxNode;
  readonly superClass?: SyntaxNode | null;
  readonly object?: SyntaxNode;
  readonly property?: SyntaxNode;
  readonly key?: SyntaxNode;
  readonly value?: SyntaxNode | null;
  readonly argument?: SyntaxNode | null;
  readonly expression?: SyntaxNode;
  readonly test?: SyntaxNode | null;
  readonly consequent?: SyntaxNode;
  readonly alternate?: SyntaxNode;
  readonly arguments?: readonly SyntaxNode[];
  readonly declarations?: readonly SyntaxNode[];
  readonly directives?: readonly SyntaxNode[];
  readonly expressions?: readonly SyntaxNode[];
  readonly params?: readonly SyntaxNode[];
  readonly properties?: readonly SyntaxNode[];
  readonly elements?: readonly (SyntaxNode | null)[];
}

// Makes text that players wrote safe to show on a terminal, where a control character can move the cursor or forge a line.
//
// The terminal and the logger escape all that they write. A caller that puts such text into one line also uses `plainText`.

/** Control characters, line separators, and the marks that reverse the direction of text. */
const CONTROLS = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** Replaces each control character, also line breaks, with one visible sign. So the text stays in its line. */
export function plainText(text: string): string {
  return text.replaceAll(CONTROLS, '\ufffd');
}

/** Writes each control character as `\u001b`, except line feeds and tabs. JSON stays valid, and keeps its value. */
export function escapeControls(text: string): string {
  return text.replaceAll(CONTROLS, (sign) =>
    sign === '\n' || sign === '\t' ? sign : `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Indents each line after the first, so that none of them looks like a message of ours. */
export function indentFurtherLines(text: string): string {
  return text.replaceAll('\n', '\n  ');
}

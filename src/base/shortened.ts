// Cuts a text for people so that they can see the cut.

/** Returns a well-formed text of at most `lengthMax` characters. If it had more, it ends with three dots. */
export function shortened(text: string, lengthMax: number): string {
  return (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 3)}...`).toWellFormed();
}

// Finds out whether 0.4.0 sealed the top level of a studio's modules. It did so once a module named API level 4.
//
// `load-marks.ts` asks for former code. Unsealed, such code may read the clock or make a secret, and it must still load.
const NAMED_LEVEL = /\bapiLevel['"]?\s*:\s*(\d+)/g;
const COMMENT_START = /^\s*\*|(?:^|\s)\/\/|\/\*(?!.*\*\/)/;
const SEALED_LEVEL = 4;

export function namesSealedLevel(text: string): boolean {
  return text.matchAll(NAMED_LEVEL).some(({ index, 1: level }) => {
    const before = text.slice(text.lastIndexOf('\n', index) + 1, index);
    return Number(level) >= SEALED_LEVEL && !COMMENT_START.test(before);
  });
}

// Turns a path into the glob that matches only this path, for the lists of Vite and Vitest.
import { sep } from 'node:path';

export function asGlob(path: string): string {
  return path.replaceAll(sep, '/').replace(/[()[\]{}*?!+@]/g, '\\$&');
}

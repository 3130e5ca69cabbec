// Lets the checks of a world file read the studio's modules, while that file loads.
//
// The loader of new files reports each module. Kept code and a test's own imports report none, so a check that reads
// them may only refuse more, and must never change a world.
let sources: string[] | undefined;

/** Starts a load. Call the result when it has ended. */
export function collectSources(): () => void {
  sources = [];
  return () => void (sources = undefined);
}

export function noteSource(text: string): void {
  sources?.push(text);
}

export function loadingSources(): readonly string[] {
  return sources ?? [];
}

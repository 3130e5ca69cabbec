// Names the recorded staff calls by which one command follows its row through the logs of a region.
//
// A gateway records each hop. For a confirmed call, the log does so, because only it can pass the confirmation on.

/** Each hop has a mark that no call's name has. It stands in the key of the recorded call, whose length has a limit. */
export const HOP_MARKS: readonly string[] = ['/', '!', '#', '%', '&', '*'];

/** A key has the form `<scope>/<call><mark><id>`. Returns `undefined` after the last hop. */
export function nextHopKey({ key, call }: { readonly key: string; readonly call: string }): string | undefined {
  const at = key.indexOf(`/${call}`) + 1 + call.length;
  const hop = at > call.length ? HOP_MARKS.indexOf(key.charAt(at)) : -1;
  const mark = hop < 0 ? undefined : HOP_MARKS[hop + 1];
  return mark && key.slice(0, at) + mark + key.slice(at + 1);
}

/** In a refusal that names another log, the number of the next hop's call follows these words. */
export const GOES_ON = ', goes on as staff call ';

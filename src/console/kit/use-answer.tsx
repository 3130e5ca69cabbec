// Reads from the server for a component, and reads again after each action.
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Cell, useCell } from './cell.ts';
import { Note } from './parts.tsx';
import { Trouble } from './trouble.ts';

export interface Reading<Value> {
  /** The former value stays while the page reads again. */
  readonly value?: Value;
  /** Says why the latest read failed. */
  readonly trouble?: string;
}

const turn = new Cell(0);

/** Makes everything on the page read again. */
export function refresh(): void {
  turn.set(turn.value + 1);
}

/** Runs `read` at first, when `inputs` change, and after `refresh`. `read` may throw `Trouble`. */
export function useAnswer<Value>(read: () => Promise<Value>, inputs: readonly unknown[]): Reading<Value> {
  const about = JSON.stringify(inputs);
  const [known, setKnown] = useState<Reading<Value> & { readonly about?: string }>({});
  useEffect(() => {
    let isLatest = true;
    read().then(
      (value) => isLatest && setKnown({ about, value }),
      (cause: unknown) => {
        if (isLatest)
          setKnown({ about, trouble: cause instanceof Trouble ? cause.message : "The page can't read this." });
        if (!(cause instanceof Trouble)) throw cause;
      },
    );
    return () => void (isLatest = false);
  }, [about, useCell(turn)]);
  return known.about === about ? known : {};
}

interface LoadedProps<Value> {
  readonly from: Reading<Value>;
  children(value: Value): ComponentChildren;
}

/** Shows the value, or that it's being read, or why it's missing. */
export function Loaded<Value>({ from: { value, trouble }, children }: LoadedProps<Value>): JSX.Element {
  if (value !== undefined) return <>{children(value)}</>;
  if (trouble === undefined)
    return (
      <p class="empty" aria-busy="true">
        Loading …
      </p>
    );
  return (
    <Note tone="bad">
      <p>{trouble}</p>
      <div>
        <button type="button" class="small" onClick={refresh}>
          Try again
        </button>
      </div>
    </Note>
  );
}

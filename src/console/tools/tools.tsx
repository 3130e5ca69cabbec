// The page "Tools": the calls of the studio's own features that this person's role may make, each as a form.
import type { JSX } from 'preact';
import { Heading } from '../kit/parts.tsx';
import { offeredCalls } from '../kit/server.ts';
import { CallCards, isStudios } from './call-cards.tsx';

export function hasTools(): boolean {
  return offeredCalls().some(isStudios);
}

export function Tools(): JSX.Element {
  return (
    <>
      <Heading title="Tools">Your game's own calls that your role may make.</Heading>
      <CallCards calls={offeredCalls().filter(isStudios)} />
    </>
  );
}

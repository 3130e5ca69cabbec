// The chat with players nearby.
import { usePushes } from 'bluemarble/react';
import { type SubmitEvent, useState } from 'react';
import type { Me } from './net.ts';
import { whyNot } from './why-not.ts';

export function Chat({ me }: { me: Me }) {
  const messages = usePushes(me.chat.said, 5);
  const [problem, setProblem] = useState('');
  const [draft, setDraft] = useState('');
  async function say(event: SubmitEvent) {
    event.preventDefault();
    setDraft('');
    const outcome = await me.chat.say({ channel: 'near', text: draft });
    setProblem(whyNot(outcome));
    // A refused message comes back, unless the player is typing the next one.
    if (outcome.kind !== 'done') setDraft((next) => next || draft);
  }
  return (
    <form className="panel chat" onSubmit={say}>
      {messages.map(({ player, text }, line) => (
        <p key={line}>
          <b>Player {player}:</b> {text}
        </p>
      ))}
      {problem && <p role="alert">{problem}</p>}
      <input
        value={draft}
        onChange={({ target }) => setDraft(target.value)}
        placeholder="Say something"
        aria-label="Message"
        autoComplete="off"
        maxLength={200}
        required
      />
    </form>
  );
}

// The chat with players nearby.
import { usePushes } from 'bluemarble/react';
import { useState } from 'react';
import type { Me } from './net.ts';
import { whyNot } from './why-not.ts';

export function Chat({ me }: { me: Me }) {
  const messages = usePushes(me.chat.said, 5);
  const [problem, setProblem] = useState('');
  async function say(form: FormData) {
    setProblem(whyNot(await me.chat.say({ channel: 'near', text: String(form.get('text')) })));
  }
  return (
    <form className="panel chat" action={say}>
      {messages.map(({ player, text }, line) => (
        <p key={line}>
          <b>Player {player}:</b> {text}
        </p>
      ))}
      {problem && <p role="alert">{problem}</p>}
      <input name="text" placeholder="Say something" aria-label="Message" autoComplete="off" required />
    </form>
  );
}

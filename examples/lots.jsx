// The lots of auction.ts in React, with each bid as it is made. Bundle it for a page that has `<ul id="lots">`.
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { connect } from 'bluemarble/client';
import { useLive, useSession } from 'bluemarble/react';

function Lots() {
  const { me } = useSession(() => connect().enter({ name: 'ann', password: 'a long password' }));
  const lots = useLive(me?.auction.lots) ?? [];
  return lots.map(({ lot, title, gold }) => (
    <li key={lot}>
      {title}: {gold} gold
    </li>
  ));
}

createRoot(document.querySelector('#lots')).render(
  <StrictMode>
    <Lots />
  </StrictMode>,
);

// Makes the calls that need no log-in, such as the request for a mailed code.
//
// `Client` owns one. Each call has a connection of its own, so it works in any state and disturbs no log-in.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed class SideCalls
    {
        private readonly Func<Session> _newSession;
        private readonly List<Session> _asking = new List<Session>();

        public SideCalls(Func<Session> newSession)
        {
            _newSession = newSession;
        }

        /// <summary>`settle` also gets the gateway that has answered.</summary>
        public Action Ask(Proof call, Action<Outcome, Uri> settle)
        {
            Session session = _newSession();
            _asking.Add(session);
            return session.LogIn(call, null, null, outcome =>
            {
                Uri gateway = session.Gateway;
                _asking.Remove(session);
                session.Close();
                settle(outcome, gateway);
            });
        }

        public void Pump()
        {
            // A session that gets its answer leaves the list.
            for (int at = _asking.Count - 1; at >= 0; at--)
            {
                Session session = _asking[at];
                session.Pump();
                session.EndPump();
            }
        }

        public void Close()
        {
            foreach (Session session in _asking.ToArray()) session.Close();
        }
    }
}

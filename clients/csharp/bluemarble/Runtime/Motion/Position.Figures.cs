// The part of `Position` for drawing: all players and things in one list, with smooth positions.
using System;

namespace BlueMarble
{
    public sealed partial class Position
    {
        private readonly Figures _figures;
        private Action<Figure> _figureCame, _figureWent;
        private bool _wantsFigures;

        /// <summary>A player or a thing has come into sight, or the own player has appeared.</summary>
        public event Action<Figure> FigureCame
        {
            add { WantFigures(); _figureCame += value; }
            remove { _figureCame -= value; }
        }

        /// <summary>A figure is gone, or out of sight. All figures go when the player leaves, and while a map loads.</summary>
        public event Action<Figure> FigureWent
        {
            add { WantFigures(); _figureWent += value; }
            remove { _figureWent -= value; }
        }

        /// <summary>
        /// All players and things in sight, the own player too, with smooth positions for drawing. <c>Find</c> takes a player's
        /// number. The next pump fills the list once you have used this property or one of its events.
        /// </summary>
        public InSight<Figure> Figures
        {
            get
            {
                WantFigures();
                return _figures.All;
            }
        }

        private void WantFigures()
        {
            _wantsFigures = true;
            WantThings();
        }

        private void UpdateFigures(double nowMs)
        {
            if (!_wantsFigures) return;
            bool isShown = _lane.Place != null && _stay.Current == _stay.Map;
            _figures.Update(_player, isShown ? _stay.Shown : null, _stay.Map, _session.Calls.PlayerTables, nowMs);
        }
    }
}

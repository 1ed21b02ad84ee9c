"""Tests that run the recipes for sending logs, as the manual prints them."""

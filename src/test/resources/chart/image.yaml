# The chart's folder has no image. The tests name this one before their own values.
image: { repository: redis-maintenance-operator }
